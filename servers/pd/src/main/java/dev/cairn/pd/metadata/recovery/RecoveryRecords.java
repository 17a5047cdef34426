package dev.cairn.pd.metadata.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.net.recovery.RecoveryApi;
import dev.cairn.net.recovery.RecoveryRequest;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a recovery keeps in PD's metadata, so that it survives a restart or a new leader.
///
/// ```
/// recovery/work/request        JSON     present while PD collects surveys
/// recovery/work/file           number   which upload holds the operator's file; absent: none
/// recovery/work/part/<u>/<n>   bytes    part <n> of upload <u>
/// recovery/findings            text     the lines of the last finished recovery
/// ```
record RecoveryRecords(MetaStore meta) {
  private static final String PARTS = "recovery/work/part";
  private static final KeyRange WORK = MetaKeys.prefixRange("recovery/work");
  private static final Key REQUEST = Key.of("recovery/work/request");
  private static final Key FILE = Key.of("recovery/work/file");
  private static final Key FINDINGS = Key.of("recovery/findings");

  boolean isCollecting() {
    return meta.get(REQUEST) != null;
  }

  @Nullable RecoveryRequest request() {
    byte[] stored = meta.get(REQUEST);
    return stored == null
        ? null
        : RecoveryApi.decode(new String(stored, UTF_8), RecoveryRequest.class);
  }

  MetadataFile file() {
    long upload = MetaNumberCodec.read(meta, FILE, 0);
    if (upload == 0) {
      return MetadataFile.NONE;
    }
    var bytes = new ByteArrayOutputStream();
    meta.range(MetaKeys.prefixRange(upload(upload)), Integer.MAX_VALUE)
        .forEach(part -> bytes.writeBytes(part.value()));
    return MetadataFile.decode(bytes.toByteArray(), "the uploaded file");
  }

  /// Stores the request and, unless it is empty, the file. Both take effect at once.
  void save(RecoveryRequest request, byte[] file) {
    var commit = new MetaBatch().put(REQUEST, RecoveryApi.encode(request).getBytes(UTF_8));
    if (file.length > 0) {
      long upload = MetaNumberCodec.read(meta, FILE, 0) + 1;
      var out = new BatchWriter(meta);
      // An interrupted upload may have left parts.
      meta.range(MetaKeys.prefixRange(upload(upload)), Integer.MAX_VALUE)
          .forEach(part -> out.delete(part.key()));
      for (int from = 0; from < file.length; from += BatchWriter.BATCH_BYTES) {
        out.put(
            Key.of(upload(upload) + "/" + HexFormat.of().toHexDigits(from)),
            Arrays.copyOfRange(file, from, Math.min(file.length, from + BatchWriter.BATCH_BYTES)));
      }
      out.flush();
      commit.put(FILE, upload);
    }
    meta.apply(commit);
  }

  /// Returns once all changes submitted before are applied.
  void awaitEarlierChanges() {
    meta.apply(new MetaBatch().delete(REQUEST));
  }

  /// Adds the deletion of the request and the file to `batch`.
  MetaBatch endCollecting(MetaBatch batch) {
    meta.range(WORK, Integer.MAX_VALUE).forEach(entry -> batch.delete(entry.key()));
    return batch;
  }

  MetaBatch putFindings(MetaBatch batch, List<String> lines) {
    return batch.put(FINDINGS, String.join("\n", lines).getBytes(UTF_8));
  }

  List<String> findings() {
    byte[] stored = meta.get(FINDINGS);
    return stored == null ? List.of() : new String(stored, UTF_8).lines().toList();
  }

  private static String upload(long number) {
    return PARTS + "/" + number;
  }
}

package dev.cairn.backup.full;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Region;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import kvproto.backup.File;

/// Writes the pairs of one snapshot into BR's files, and starts a new [SstRange] whenever the
/// current one is full. Not thread-safe.
final class SstRangeWriter implements AutoCloseable {
  private final SstExporter.Job job;
  private final Region region;
  private final Throttle.Meter meter;
  private final List<SstRange> finished = new ArrayList<>();
  private final Map<ColumnFamily, SstFileBuilder> open = new EnumMap<>(ColumnFamily.class);
  private KeyRange remaining;
  private String namePrefix = "";
  private long bytesLeft;

  /// @param keys the client keys that the snapshot covers
  SstRangeWriter(SstExporter.Job job, Region region, KeyRange keys, Throttle.Meter meter) {
    this.job = job;
    this.region = region;
    this.remaining = keys;
    this.meter = meter;
  }

  /// Must precede the calls of [#file] for a client's key. Keys must ascend.
  ///
  /// @param bytes the size of the key and its value
  void startKey(byte[] clientKey, int bytes) {
    if (!open.isEmpty() && bytesLeft <= 0) {
      var bound = Key.of(clientKey);
      upload(new KeyRange(remaining.start(), bound));
      remaining = new KeyRange(bound, remaining.end());
    }
    if (open.isEmpty()) {
      bytesLeft = job.scratch().rangeBytes();
      namePrefix = newNamePrefix();
    }
    bytesLeft -= bytes;
    meter.add(bytes);
  }

  private String newNamePrefix() {
    var hash = Hashing.sha256().hashBytes(remaining.start().bytes());
    return job.store()
        + "/"
        + region.id()
        + "_"
        + region.epoch().version()
        + "_"
        + hash
        + "_"
        + job.scratch().uniqueMillis();
  }

  /// The current range's file of a column family.
  SstFileBuilder file(ColumnFamily family) {
    return open.computeIfAbsent(
        family, _ -> new SstFileBuilder(job.scratch(), job.sst(), namePrefix, family));
  }

  /// Uploads the last files, and returns ranges that cover all keys.
  List<SstRange> finish() {
    meter.flush();
    upload(remaining);
    return List.copyOf(finished);
  }

  private void upload(KeyRange keys) {
    var files = new ArrayList<File>();
    for (var builder : open.values()) {
      // A flush throws once the job is cancelled.
      files.add(describe(builder.upload(job.files(), _ -> meter.flush()), keys));
    }
    close();
    finished.add(new SstRange(keys, files));
  }

  private File describe(File.Builder file, KeyRange keys) {
    var written = keys;
    switch (job.sst().content()) {
      case SstSpec.Transactions txn ->
          file.setStartVersion(txn.afterTs()).setEndVersion(job.spec().backupTs());
      case SstSpec.RawPairs raw -> written = raw.writtenRange(keys);
    }
    return file.setStartKey(ByteString.copyFrom(written.start().bytes()))
        .setEndKey(ByteString.copyFrom(written.end().bytes()))
        .build();
  }

  /// Deletes the local files.
  @Override
  public void close() {
    var builders = List.copyOf(open.values());
    open.clear();
    builders.forEach(SstFileBuilder::close);
  }
}

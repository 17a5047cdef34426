package dev.cairn.backup.format;

import com.github.luben.zstd.ZstdInputStream;
import dev.cairn.backup.full.ProgressFile;
import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.fuzz.Decoder;
import dev.cairn.fuzz.Samples;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/// The files of full and log backups. The payloads are fuzzed inside a valid envelope, and the
/// envelope on its own.
public final class BackupDecoders {
  private static final String NAME = "file";
  private static final Position POSITION = new Position(4, 10, 0);
  private static final int ENVELOPE_HEADER_BYTES = 14;

  private BackupDecoders() {}

  public static List<Decoder> all() {
    var storage = new MemoryStorage();
    var files =
        List.of(
            RecordFile.write(storage, NAME, List.of(new RecordBatch(POSITION, 100, records()))));
    byte[] file = storage.read(NAME);
    byte[] zeros = Envelope.seal(Envelope.Kind.DATA, new byte[100_000], 100_000);
    var segments = List.of(new FullManifest.Segment(Samples.RANGE, POSITION, 1, files, List.of()));
    var keyspaces = List.of(new FullManifest.Keyspace(7, "shop", "ENABLED", Map.of("a", "b")));
    var images = List.of(new FlushManifest.Image(Samples.RANGE, POSITION, 100));
    var checkpoints = List.of(new FlushManifest.Checkpoint(Samples.RANGE, 100));
    var part = new ManifestPart(1, 100, RawFormat.V1, segments);
    var parts = List.of(part.write(storage, 2, 0));
    return List.of(
        new Decoder(
            "backup-envelope",
            List.of(file, zeros),
            BackupDecoders::openEnvelope,
            BackupDecoders::decompressedSize),
        new Decoder(
            "backup-data",
            List.of(Envelope.open(Envelope.Kind.DATA, file, NAME)),
            BackupDecoders::readData),
        manifest(
            "backup-manifest",
            new FullManifest(1, RawFormat.V2, 100, 101, keyspaces, segments, parts)),
        manifest("backup-manifest-part", part),
        manifest("backup-progress", new ProgressFile(1, 2, 100, RawFormat.V1, segments)),
        manifest("log-header", new LogHeader(1, RawFormat.V1, "task", 100, 0)),
        manifest(
            "log-manifest",
            new FlushManifest(100, 1, 110, 111, files, images, checkpoints, "previous", 100)));
  }

  private static List<BackupRecord> records() {
    var key = Key.of("key");
    return List.of(
        new BackupRecord.Version(key, 100, Samples.bytes("value"), false),
        new BackupRecord.VersionsDeleted(Samples.RANGE),
        new BackupRecord.Raw(ColumnFamily.DEFAULT, key, null),
        new BackupRecord.RawDeleted(ColumnFamily.DEFAULT, Samples.RANGE));
  }

  private static void openEnvelope(byte[] input) {
    int end = input.length - Integer.BYTES;
    if (end >= 0) {
      var crc = new CRC32C();
      crc.update(input, 0, end);
      ByteBuffer.wrap(input).putInt(end, (int) crc.getValue());
    }
    var _ = Envelope.open(Envelope.Kind.DATA, input, NAME);
  }

  /// Counts what the frames decompress to before their first error, whatever the header claims.
  private static long decompressedSize(byte[] file) {
    long size = file.length;
    byte[] buffer = new byte[1 << 10];
    try (var in =
        new ZstdInputStream(new ByteArrayInputStream(file, ENVELOPE_HEADER_BYTES, file.length))) {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        size += read;
      }
      return size;
    } catch (IOException _) {
      return size;
    }
  }

  private static void readData(byte[] payload) {
    byte[] file = Envelope.seal(Envelope.Kind.DATA, payload, payload.length);
    var _ =
        RecordFile.read(
            storageWith(file),
            new FileRef(NAME, file.length, Envelope.checksum(file), 0, 0, false));
  }

  private static Decoder manifest(String name, Record sample) {
    var storage = new MemoryStorage();
    JsonFile.write(storage, NAME, sample);
    return new Decoder(
        name,
        List.of(Envelope.open(Envelope.Kind.JSON, storage.read(NAME), NAME)),
        json ->
            JsonFile.read(
                storageWith(Envelope.seal(Envelope.Kind.JSON, json, json.length)),
                NAME,
                sample.getClass()));
  }

  private static MemoryStorage storageWith(byte[] file) {
    var storage = new MemoryStorage();
    storage.write(NAME, file);
    return storage;
  }
}

package dev.cairn.backup.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.full.ProgressFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The storage of a backup of 100 stores with Regions of 256 MiB. Its data files are not stored:
/// each has the same few bytes, and is listed with 8 MiB of data.
final class GeneratedBackup implements ExternalStorage {
  static final int FILES_PER_REGION = 32;
  private static final int STORES = 100;

  private final ExternalStorage metadata;
  private final int regions;
  private final FileRef sample;
  private final byte[] content;
  long dataReads;
  int largestWrite;

  GeneratedBackup(ExternalStorage metadata, int regions) {
    this.metadata = metadata;
    this.regions = regions;
    var scratch = new MemoryStorage();
    sample = RecordFile.write(scratch, "sample", List.of());
    content = scratch.read("sample");
  }

  Segment segment(int region) {
    var prefix =
        "data/%d/%d-%016x-".formatted(region % STORES, region, region * 0x9e3779b97f4a7c15L);
    var files = new ArrayList<FileRef>();
    for (int i = 0; i < FILES_PER_REGION; i++) {
      files.add(new FileRef(prefix + i, sample.size(), sample.checksum(), 8192, 8 << 20, false));
    }
    return new Segment(
        new KeyRange(bound(region), bound(region + 1)),
        Position.ofSnapshot(1, region),
        0,
        files,
        List.of());
  }

  private Key bound(int region) {
    return region % regions == 0 ? Key.EMPTY : Key.of("%027d".formatted(region));
  }

  @Override
  public void write(String name, byte[] data) {
    largestWrite = Math.max(largestWrite, data.length);
    metadata.write(name, data);
  }

  @Override
  public byte[] read(String name) {
    if (!FullManifest.isDataFile(name)) {
      return metadata.read(name);
    }
    dataReads++;
    return content;
  }

  @Override
  public List<String> list(String directory) {
    var names = new ArrayList<String>();
    forEachName(directory, names::add);
    return names.stream().sorted().toList();
  }

  @Override
  public void forEachName(String directory, Consumer<String> action) {
    metadata.forEachName(directory, action);
    if (FullManifest.DATA_DIRECTORY.startsWith(directory)) {
      for (int region = 0; region < regions; region++) {
        segment(region).files().forEach(file -> action.accept(file.name()));
      }
    }
  }

  @Override
  public void delete(String name) {
    assertThat(name).isEqualTo(ProgressFile.NAME);
    metadata.delete(name);
  }

  @Override
  public String location() {
    return metadata.location();
  }

  @Override
  public void close() {}
}

package dev.cairn.client.feed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.client.internal.SystemTempFiles;
import dev.cairn.client.internal.TempFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import kvproto.cdcpb.Event.Row;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CommitSorterTest {
  private static final int BUFFER_BYTES = 4 << 10;
  private static final long END = 1_000_000;

  /// In the order of the result: five keys for each commit ts, one of them empty.
  private static final List<Row> ROWS =
      IntStream.range(0, 3_000)
          .mapToObj(i ->
              Row.newBuilder()
                  .setCommitTs(10 + i / 5)
                  .setKey(ByteString.copyFromUtf8("k".repeat(i % 5)))
                  .setValue(ByteString.copyFromUtf8("%100d".formatted(i)))
                  .build())
          .toList();

  @TempDir Path directory;

  private static void addShuffled(CommitSorter sorter) {
    var rows = new ArrayList<>(ROWS);
    rows.addAll(ROWS.subList(0, 500));
    Collections.shuffle(rows, new Random(1));
    rows.forEach(sorter::addCommit);
  }

  private static List<Row> drain(CommitSorter sorter, long resolvedTs) {
    var all = new ArrayList<Row>();
    for (var rows = sorter.poll(resolvedTs, 1_200);
        !rows.isEmpty();
        rows = sorter.poll(resolvedTs, 1_200)) {
      assertThat(rows).hasSizeLessThanOrEqualTo(3);
      assertThat(rows.getLast().getCommitTs()).isEqualTo(rows.getFirst().getCommitTs());
      all.addAll(rows);
    }
    return all;
  }

  @Test
  void outcomesThatWaitForTheirPrewritesAreLimitedByTheBuffer() {
    try (var files = new CountedFiles(Long.MAX_VALUE)) {
      var sorter = new CommitSorter(BUFFER_BYTES, files);
      var kept =
          ROWS.stream()
              .map(row -> row.toBuilder().setStartTs(row.getCommitTs() - 1).build())
              .filter(sorter::reserveEarly)
              .toList();
      assertThat(kept).hasSize(5).allMatch(row -> row.getCommitTs() <= sorter.horizon());
      assertThat(sorter.horizon()).isLessThan(ROWS.get(5).getCommitTs());
    }
  }

  @Test
  void aBacklogOfHundredsOfBuffersIsSortedInOnePassWithFewFiles() {
    try (var files = new CountedFiles(Long.MAX_VALUE)) {
      var sorter = new CommitSorter(BUFFER_BYTES, files);
      addShuffled(sorter);
      assertThat(sorter.horizon()).isEqualTo(Long.MAX_VALUE);
      assertThat(files.open).isBetween(1, 64);
      assertThat(files.written).isLessThan(4L * ROWS.size() * 100);
      assertThat(directory).isEmptyDirectory();
      assertThat(drain(sorter, 109)).isEqualTo(ROWS.subList(0, 500));
      assertThat(drain(sorter, END)).isEqualTo(ROWS.subList(500, ROWS.size()));
      assertThat(files.open).isZero();
    }
  }

  /// The disk fills up at the first run, at a later one, and during a merge.
  @ParameterizedTest
  @ValueSource(longs = {0, 20_000, 60_000})
  void withoutRoomTheCommitsAreCompleteUpToTheHorizon(long roomBytes) {
    try (var files = new CountedFiles(roomBytes)) {
      var sorter = new CommitSorter(BUFFER_BYTES, files);
      addShuffled(sorter);
      assertThat(sorter.spillFailure()).hasMessage("no space left");
      assertThat(drain(sorter, sorter.horizon()))
          .isNotEmpty()
          .isEqualTo(ROWS.stream().filter(row -> row.getCommitTs() <= sorter.horizon()).toList());
      sorter.close();
      assertThat(files.open).isZero();
    }
  }

  @Test
  void aMissingDirectoryIsNamed() {
    try (var files = new SystemTempFiles(directory.resolve("missing"))) {
      var sorter = new CommitSorter(BUFFER_BYTES, files);
      addShuffled(sorter);
      assertThat(sorter.spillFailure()).hasMessageContaining("missing");
    }
  }

  @Test
  void prewritesThatDoNotFitCostNoEarlierCommit() {
    try (var files = new SystemTempFiles(directory)) {
      var sorter = new CommitSorter(BUFFER_BYTES, files);
      for (int i = 0; i < 100; i++) {
        sorter.addPrewrite(
            Row.newBuilder().setStartTs(END).setKey(ByteString.copyFromUtf8("p" + i)).build());
      }
      addShuffled(sorter);
      assertThat(sorter.horizon()).isEqualTo(END);
      assertThat(drain(sorter, END)).isEqualTo(ROWS);
    }
  }

  private final class CountedFiles implements TempFiles {
    private final TempFiles files = new SystemTempFiles(directory);
    private final long roomBytes;
    int open;
    long written;

    CountedFiles(long roomBytes) {
      this.roomBytes = roomBytes;
    }

    @Override
    public File create() throws IOException {
      var file = files.create();
      open++;
      return new File() {
        @Override
        public void append(byte[] bytes, int offset, int length) throws IOException {
          written += length;
          if (written > roomBytes) {
            throw new IOException("no space left");
          }
          file.append(bytes, offset, length);
        }

        @Override
        public int read(long position, byte[] bytes, int offset, int length) throws IOException {
          return file.read(position, bytes, offset, length);
        }

        @Override
        public void close() {
          open--;
          file.close();
        }
      };
    }

    @Override
    public void close() {
      files.close();
    }
  }
}

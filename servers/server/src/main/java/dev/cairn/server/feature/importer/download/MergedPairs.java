package dev.cairn.server.feature.importer.download;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.mvcc.record.RecordException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// The rewritten and checked pairs of several downloads, in key order. A file is open only while
/// the merge is within its range. Errors name the file. Not thread-safe.
final class MergedPairs implements AutoCloseable {
  private final Deque<FileLayout> unopened;
  private final FetchedFiles files;
  private final CallWaiter call;
  private final Queue<Cursor> open =
      new PriorityQueue<>((one, other) -> Arrays.compareUnsigned(one.key, other.key));
  private final List<FetchedFiles.OpenFile> held = new ArrayList<>();

  /// A pair of `file`.
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Pair(Download file, FileLayout.Kind kind, byte[] key, byte[] value) {}

  private static final class Cursor {
    private final FileLayout layout;
    private final FetchedFiles.OpenFile file;
    private byte[] key = {};

    Cursor(FileLayout layout, FetchedFiles.OpenFile file) {
      this.layout = layout;
      this.file = file;
    }
  }

  MergedPairs(List<FileLayout> layouts, FetchedFiles files, CallWaiter call) {
    Comparator<FileLayout> byStart =
        Comparator.comparing(
            layout -> layout.file().range().getStart(),
            ByteString.unsignedLexicographicalComparator());
    this.unopened = new ArrayDeque<>(layouts.stream().sorted(byStart).toList());
    this.files = files;
    this.call = call;
  }

  /// Returns null at the end.
  @Nullable Pair next() {
    call.checkActive();
    while (!unopened.isEmpty() && (open.isEmpty() || isDue(unopened.element().file()))) {
      openNext();
    }
    var cursor = open.poll();
    if (cursor == null) {
      return null;
    }
    var download = cursor.layout.file();
    try {
      byte[] value = cursor.file.reader().value();
      var pair = new Pair(download, cursor.layout.classify(cursor.key, value), cursor.key, value);
      if (advance(cursor, cursor.file.reader().next())
          && Arrays.compareUnsigned(cursor.key, pair.key()) <= 0) {
        throw new RefusedException(
            "after rewriting, the key %s is repeated or out of order"
                .formatted(Printable.marked(cursor.key)));
      }
      return pair;
    } catch (CairnException | RecordException e) {
      throw new RefusedException(download.name(), e);
    }
  }

  private boolean isDue(Download download) {
    var current = UnsafeByteOperations.unsafeWrap(open.element().key);
    return ByteString.unsignedLexicographicalComparator()
            .compare(download.range().getStart(), current)
        <= 0;
  }

  private void openNext() {
    var layout = unopened.remove();
    var download = layout.file();
    try {
      layout.check();
      var file = files.open(download.request(), call);
      held.add(file);
      if (!file.sha256().equals(download.sha256())) {
        throw new RefusedException("it has changed in the storage since it was downloaded");
      }
      var _ = advance(new Cursor(layout, file), file.reader().seek(download.keys().start()));
    } catch (CairnException | RecordException e) {
      throw new RefusedException(download.name(), e);
    }
  }

  /// Queues the cursor at its next pair, or closes it and returns false.
  private boolean advance(Cursor cursor, boolean isAtPair) {
    var keys = cursor.layout.file().keys();
    byte[] fileKey = Download.skipIgnored(isAtPair, cursor.file.reader(), keys);
    if (fileKey == null) {
      held.remove(cursor.file);
      cursor.file.close();
      return false;
    }
    cursor.key = keys.rewrite(fileKey);
    open.add(cursor);
    return true;
  }

  @Override
  public void close() {
    held.forEach(FetchedFiles.OpenFile::close);
  }
}

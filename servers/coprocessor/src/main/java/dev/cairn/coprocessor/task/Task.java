package dev.cairn.coprocessor.task;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import org.jspecify.annotations.Nullable;

/// A request in progress. It runs in short steps, between which the store serves other reads and
/// checks the deadline. It may move between threads, but only one uses it at a time.
public interface Task extends AutoCloseable {
  /// Does a bounded amount of work, about one batch. Returns the result when there is one. Throws
  /// [dev.cairn.coprocessor.context.RequestException], and whatever the source and the memory
  /// budget throw.
  @Nullable Result step();

  /// @param data the encoded tipb response
  /// @param scanned the keys that this page covers if the request was paged and has more; else null
  record Result(ByteString data, @Nullable KeyRange scanned) {}

  @Override
  void close();

  /// Asks for a result soon, with the rest left to another request. Ignored unless the client
  /// accepts pages. There must have been a call of [#step].
  default void endPage() {}
}

package dev.cairn.server.feature.importer;

import java.io.IOException;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Converts the batches of one import stream, raw pairs or MVCC versions, into staged mutations.
///
/// @param <B> a batch as clients send it
interface ImportFormat<B> extends AutoCloseable {
  /// Returns why the batch cannot be imported, or null.
  @Nullable String validate(Context context, B batch);

  /// Appends the batch's mutations to `file`.
  void stage(B batch, StagedFile file) throws IOException;

  /// Called after the last batch. Returns why the file cannot be imported, or null.
  default @Nullable String finish(Context context, StagedFile file) throws IOException {
    return null;
  }

  /// Whether its pairs are raw, and the store keeps the data of transactions among such pairs.
  default boolean mayMeetTxnData() {
    return false;
  }

  /// Called when the stream ends, successfully or not.
  @Override
  default void close() throws IOException {}
}

/// Change feeds: the store's side of `cdcpb.ChangeData`. Start at [dev.cairn.cdc.FeedWorker];
/// docs/internals/change-feeds.md has the design.
///
/// A subscription to transactional keys gets every commit after its checkpoint before a resolved ts
/// that covers it, or it ends with an error. One to raw keys gets an image and then every write.
/// Apply never waits for a feed.
@NullMarked
package dev.cairn.cdc;

import org.jspecify.annotations.NullMarked;

/// Reads change feeds. Not a public API. Start at [dev.cairn.client.feed.FeedReader], which orders
/// commits, or at [dev.cairn.client.feed.RawFeedReader].
///
/// Everything runs on the consumer's thread. A consumer that stops reading therefore uses no more
/// memory; the stores end its subscriptions, and it resumes from its checkpoint.
@NullMarked
package dev.cairn.client.feed;

import org.jspecify.annotations.NullMarked;

/// Connects the module `cdc` to a store. Start with [dev.cairn.server.feature.feed.FeedExtension].
@NullMarked
package dev.cairn.server.feature.feed;

import org.jspecify.annotations.NullMarked;

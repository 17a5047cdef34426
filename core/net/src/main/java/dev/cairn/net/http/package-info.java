/// The blocking HTTP client of commands, tools and stores: [JsonHttpClient]. [TidbSetConfig]
/// recognizes the one request of TiDB that needs another response than theirs.
@NullMarked
package dev.cairn.net.http;

import org.jspecify.annotations.NullMarked;

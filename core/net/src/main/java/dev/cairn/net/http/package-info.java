/// The blocking HTTP client of commands, tools and stores, [JsonHttpClient], and the port of the
/// Netty servers, [HttpPort]. [TidbSetConfig] recognizes the one request of TiDB that needs another
/// response than other clients.
@NullMarked
package dev.cairn.net.http;

import org.jspecify.annotations.NullMarked;

/// The blocking HTTP client of commands, tools and stores: [JsonHttpClient].
@NullMarked
package dev.cairn.net.http;

import org.jspecify.annotations.NullMarked;

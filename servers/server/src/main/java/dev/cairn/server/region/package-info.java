/// Handlers of requests about Regions or the whole store: [dev.cairn.server.region.RegionHandlers].
@NullMarked
package dev.cairn.server.region;

import org.jspecify.annotations.NullMarked;

/// Handlers of requests about Regions or the whole store: [dev.cairn.server.region.RegionRpcs].
@NullMarked
package dev.cairn.server.region;

import org.jspecify.annotations.NullMarked;

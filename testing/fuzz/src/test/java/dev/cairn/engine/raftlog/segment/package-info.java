/// Fuzz targets for decoders that are private to this package.
@NullMarked
package dev.cairn.engine.raftlog.segment;

import org.jspecify.annotations.NullMarked;

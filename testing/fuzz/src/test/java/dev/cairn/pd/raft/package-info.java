/// Fuzz targets for decoders that are private to this package.
@NullMarked
package dev.cairn.pd.raft;

import org.jspecify.annotations.NullMarked;

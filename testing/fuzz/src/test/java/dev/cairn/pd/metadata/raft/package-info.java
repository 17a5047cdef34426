/// Fuzz targets for decoders that are private to this package.
@NullMarked
package dev.cairn.pd.metadata.raft;

import org.jspecify.annotations.NullMarked;

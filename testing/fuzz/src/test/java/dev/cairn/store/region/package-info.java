/// Fuzz targets for decoders that are private to this package.
@NullMarked
package dev.cairn.store.region;

import org.jspecify.annotations.NullMarked;

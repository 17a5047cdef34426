/// Fuzz targets for decoders that are private to this package.
@NullMarked
package dev.cairn.tools.transfer;

import org.jspecify.annotations.NullMarked;

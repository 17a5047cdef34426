/// Fuzz targets for decoders that are private to this package.
@NullMarked
package dev.cairn.backup.format;

import org.jspecify.annotations.NullMarked;

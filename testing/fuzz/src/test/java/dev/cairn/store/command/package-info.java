/// Fuzz targets for decoders that are private to this package.
@NullMarked
package dev.cairn.store.command;

import org.jspecify.annotations.NullMarked;

/// Fuzz targets for decoders that are private to this package.
@NullMarked
package dev.cairn.client.saga.internal;

import org.jspecify.annotations.NullMarked;

/// Fuzz targets for decoders that are private to this package.
@NullMarked
package dev.cairn.multiraft.transport.grpc;

import org.jspecify.annotations.NullMarked;

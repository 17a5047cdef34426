package dev.cairn.multiraft.transport.grpc;

import dev.cairn.base.config.Default;
import java.util.List;

/// Keys of `[server]`.
///
/// @param grpcCompressionType Compression of what is sent to other stores: `none` or `gzip`.
///   `deflate` means `gzip`.
public record LinkSettings(@Default("none") String grpcCompressionType) {
  public LinkSettings {
    if (!List.of("none", "gzip", "deflate").contains(grpcCompressionType)) {
      throw new IllegalArgumentException(
          "grpc-compression-type must be none, gzip or deflate, not '%s'"
              .formatted(grpcCompressionType));
    }
  }
}

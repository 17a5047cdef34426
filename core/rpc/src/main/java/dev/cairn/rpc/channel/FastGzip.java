package dev.cairn.rpc.channel;

import io.grpc.Codec;
import io.grpc.Compressor;
import io.grpc.CompressorRegistry;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/// gRPC's `gzip` encoding at the fastest level, because network and Raft threads do the work.
final class FastGzip implements Compressor {
  private static final int BUFFER_BYTES = 8 << 10;

  private FastGzip() {}

  static CompressorRegistry registry() {
    var registry = CompressorRegistry.newEmptyInstance();
    registry.register(Codec.Identity.NONE);
    registry.register(new FastGzip());
    return registry;
  }

  @Override
  public String getMessageEncoding() {
    return "gzip";
  }

  @Override
  public OutputStream compress(OutputStream out) throws IOException {
    return new Output(out);
  }

  private static final class Output extends GZIPOutputStream {
    Output(OutputStream out) throws IOException {
      super(out, BUFFER_BYTES);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}

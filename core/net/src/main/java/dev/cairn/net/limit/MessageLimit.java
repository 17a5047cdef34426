package dev.cairn.net.limit;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/// Checks a protobuf request before it is decoded. Its size alone says little: a field of two bytes
/// can become an object of a hundred.
///
/// @param bytesMax the size of the message after decompression
/// @param heapBytesMax the estimated heap of the decoded message
public record MessageLimit(long bytesMax, long heapBytesMax) {
  /// Protobuf's parser refuses deeper messages.
  private static final int DEPTH_MAX = 100;

  private static final int OBJECT_BYTES = 40;
  private static final int SLOT_BYTES = 8;

  /// The parser builds a map entry and several lists for a field that it does not know.
  private static final int UNKNOWN_FIELD_BYTES = 256;

  /// Throws RESOURCE_EXHAUSTED if a message of `bytes` is too large for `method`.
  public void checkSize(String method, long bytes) {
    if (bytes > bytesMax) {
      throw refusal("the request exceeds the limit of %d bytes for %s".formatted(bytesMax, method));
    }
  }

  /// Reads a message without keeping it, and returns about how much heap it takes once decoded.
  /// Throws RESOURCE_EXHAUSTED as soon as it passes a limit, and INTERNAL, like gRPC, if it is
  /// malformed.
  public long measure(String method, Descriptor type, InputStream message) {
    var scan = new Scan(method, CodedInputStream.newInstance(message));
    try {
      scan.message(type, 0);
    } catch (IOException e) {
      throw Status.INTERNAL
          .withDescription("Invalid protobuf byte sequence")
          .withCause(e)
          .asRuntimeException();
    }
    return scan.heapBytes;
  }

  private static StatusRuntimeException refusal(String text) {
    return Status.RESOURCE_EXHAUSTED
        .withDescription(text + "; send less at a time, or give the server more memory")
        .asRuntimeException();
  }

  private final class Scan {
    private final String method;
    private final CodedInputStream in;
    private long heapBytes;

    Scan(String method, CodedInputStream in) {
      this.method = method;
      this.in = in;
    }

    /// Scans up to the end of a message, or of a group, whose `type` is null.
    void message(@Nullable Descriptor type, int depth) throws IOException {
      if (depth > DEPTH_MAX) {
        throw new IOException("the message is nested too deeply");
      }
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        int wireType = WireFormat.getTagWireType(tag);
        var field = type == null ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
        if (wireType == WireFormat.WIRETYPE_END_GROUP) {
          if (type != null) {
            throw new IOException("a group ends that has not started");
          }
          return;
        } else if (wireType == WireFormat.WIRETYPE_START_GROUP) {
          charge(UNKNOWN_FIELD_BYTES);
          message(null, depth + 1);
        } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
          delimited(field, depth);
        } else {
          in.skipField(tag);
          checkSize(method, in.getTotalBytesRead());
          boolean isKnown = field != null && field.getLiteType().getWireType() == wireType;
          charge(isKnown ? SLOT_BYTES : UNKNOWN_FIELD_BYTES);
        }
      }
    }

    private void delimited(@Nullable FieldDescriptor field, int depth) throws IOException {
      int length = in.readRawVarint32();
      checkSize(method, (long) in.getTotalBytesRead() + length);
      if (field != null && field.getType() == FieldDescriptor.Type.MESSAGE) {
        charge(OBJECT_BYTES + (long) SLOT_BYTES * field.getMessageType().getFields().size());
        int outer = in.pushLimit(length);
        message(field.getMessageType(), depth + 1);
        in.popLimit(outer);
        return;
      }
      if (field != null && field.isPackable()) {
        charge((long) SLOT_BYTES * length);
      } else {
        boolean isKnown =
            field != null
                && field.getLiteType().getWireType() == WireFormat.WIRETYPE_LENGTH_DELIMITED;
        charge((long) length + (isKnown ? OBJECT_BYTES : UNKNOWN_FIELD_BYTES));
      }
      in.skipRawBytes(length);
    }

    private void charge(long bytes) {
      heapBytes += bytes;
      if (heapBytes > heapBytesMax) {
        throw refusal(
            "the request has too many fields: decoded, it exceeds the limit of %d bytes for %s"
                .formatted(heapBytesMax, method));
      }
    }
  }
}

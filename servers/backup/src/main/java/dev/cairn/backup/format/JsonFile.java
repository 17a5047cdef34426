package dev.cairn.backup.format;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.module.SimpleModule;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.NewerFormatException;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.bytes.Key;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes and reads manifests: records as JSON in an [Envelope], with keys in hexadecimal.
///
/// A manifest may have the field `version`, and has version 1 without it. Readers refuse unknown
/// fields. So a new field needs a new version, which is written only once the `FormatGate` allows
/// the level that adds it.
public final class JsonFile {
  /// The highest version that this release reads. It is written without the field.
  private static final int VERSION = 1;

  private static final String VERSION_FIELD = "version";

  private static final ObjectMapper MAPPER =
      new ObjectMapper()
          .enable(
              // These also refuse a missing field, unless it is declared to be empty then.
              DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
              DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
              DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .setDefaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL))
          .registerModule(
              new SimpleModule()
                  .addSerializer(Key.class, new KeyWriter())
                  .addDeserializer(Key.class, new KeyReader()));

  private JsonFile() {}

  public static void write(ExternalStorage storage, String name, Record manifest) {
    storage.write(name, encode(manifest));
  }

  /// The bytes of the file.
  public static byte[] encode(Record manifest) {
    try {
      byte[] json = MAPPER.writeValueAsBytes(manifest);
      return Envelope.seal(Envelope.Kind.JSON, json, json.length);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot encode a " + manifest.getClass().getSimpleName(), e);
    }
  }

  /// Returns null if there is no such file. Throws [StorageException] if it is invalid, and
  /// [NewerFormatException] if it has a later version or an unknown field.
  public static <T extends Record> @Nullable T read(
      ExternalStorage storage, String name, Class<T> type) {
    byte[] file = storage.read(name);
    return file == null ? null : decode(file, name + " in " + storage.location(), type);
  }

  /// `where` names the file in errors.
  static <T extends Record> T decode(byte[] file, String where, Class<T> type) {
    byte[] json = Envelope.open(Envelope.Kind.JSON, file, where);
    try {
      T manifest = reader(type).readValue(json);
      if (manifest == null) {
        throw new StorageException(where + " is empty");
      }
      return manifest;
    } catch (IOException e) {
      checkVersion(json, where);
      var problem = where + " is not a valid " + type.getSimpleName();
      throw e instanceof UnrecognizedPropertyException unknown
          ? new NewerFormatException(
              problem + ": it has the unknown field " + unknown.getPropertyName(), e)
          : new StorageException(problem, e);
    }
  }

  private static void checkVersion(byte[] json, String where) {
    try {
      long version = MAPPER.readTree(json).path(VERSION_FIELD).asLong(VERSION);
      if (version > VERSION) {
        throw NewerFormatException.ofVersion(where, version, VERSION);
      }
    } catch (IOException _) {
      // The caller reports that it is invalid.
    }
  }

  /// Call it before deleting what a manifest describes. Throws [NewerFormatException] as [#read]
  /// does. A missing or damaged file passes.
  public static void requireKnownFormat(
      ExternalStorage storage, String name, Class<? extends Record> type) {
    byte[] file;
    try {
      file = storage.read(name);
    } catch (UnusableDataException _) {
      return;
    }
    try {
      if (file != null) {
        var _ = decode(file, name + " in " + storage.location(), type);
      }
    } catch (NewerFormatException e) {
      throw e;
    } catch (StorageException _) {
      // It is damaged.
    }
  }

  /// Like [#read], but treats a damaged file as missing, and passes its name to `onDamage`.
  public static <T extends Record> @Nullable T readIfIntact(
      ExternalStorage storage, String name, Class<T> type, Consumer<String> onDamage) {
    try {
      return read(storage, name, type);
    } catch (UnusableDataException _) {
      onDamage.accept(name);
      return null;
    }
  }

  /// Jackson builds a type's deserializer under a `Lock`. Parallel simulations that contend for one
  /// lose their determinism, whereas they may share a monitor.
  private static synchronized ObjectReader reader(Class<? extends Record> type) {
    return MAPPER.readerFor(type);
  }

  private static final class KeyWriter extends JsonSerializer<Key> {
    @Override
    public void serialize(Key key, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      out.writeString(HexFormat.of().formatHex(key.bytes()));
    }
  }

  private static final class KeyReader extends JsonDeserializer<Key> {
    @Override
    public Key deserialize(JsonParser in, DeserializationContext context) throws IOException {
      try {
        return Key.of(HexFormat.of().parseHex(in.getText()));
      } catch (IllegalArgumentException e) {
        throw new IOException("a key is not hexadecimal", e);
      }
    }
  }
}

package dev.cairn.client.typed;

import com.google.gson.Gson;
import com.google.gson.JsonNull;
import com.google.gson.JsonParser;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores an `Optional` as its value or `null`, and reads a record's missing one as empty.
final class JsonOptionals implements TypeAdapterFactory {
  @Override
  @SuppressWarnings("unchecked") // the raw type of V is Optional
  public <V> @Nullable TypeAdapter<V> create(Gson gson, TypeToken<V> token) {
    var type = token.getRawType();
    if (type == Optional.class) {
      var element =
          token.getType() instanceof ParameterizedType generic
              ? generic.getActualTypeArguments()[0]
              : Object.class;
      var elementToken = TypeToken.get(element);
      if (elementToken.getRawType() == Optional.class) {
        throw new IllegalArgumentException(token + " has two empty forms, and JSON only one");
      }
      return (TypeAdapter<V>) optional(gson.getAdapter(elementToken));
    }
    if (!type.isRecord()) {
      return null;
    }
    var names =
        Stream.of(type.getRecordComponents())
            .filter(component -> component.getType() == Optional.class)
            .map(RecordComponent::getName)
            .toList();
    return names.isEmpty() ? null : withDefaults(gson.getDelegateAdapter(this, token), names);
  }

  private static <E> TypeAdapter<Optional<E>> optional(TypeAdapter<E> element) {
    return new TypeAdapter<>() {
      @Override
      @SuppressWarnings("NullableOptional") // a record's field can be null
      public void write(JsonWriter out, @Nullable Optional<E> value) throws IOException {
        if (value == null || value.isEmpty()) {
          out.nullValue();
        } else {
          element.write(out, value.get());
        }
      }

      @Override
      public Optional<E> read(JsonReader in) throws IOException {
        if (in.peek() == JsonToken.NULL) {
          in.nextNull();
          return Optional.empty();
        }
        return Optional.of(element.read(in));
      }
    };
  }

  private static <V> TypeAdapter<V> withDefaults(TypeAdapter<V> record, List<String> names) {
    return new TypeAdapter<V>() {
      @Override
      public void write(JsonWriter out, V value) throws IOException {
        record.write(out, value);
      }

      @Override
      public V read(JsonReader in) throws IOException {
        var fields = JsonParser.parseReader(in).getAsJsonObject();
        names.forEach(name -> fields.asMap().putIfAbsent(name, JsonNull.INSTANCE));
        // As text, because Gson's reader of trees rounds numbers.
        return record.fromJson(fields.toString());
      }
    }.nullSafe();
  }
}

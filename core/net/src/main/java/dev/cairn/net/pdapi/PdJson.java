package dev.cairn.net.pdapi;

import static java.lang.annotation.RetentionPolicy.RUNTIME;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.exc.InvalidNullException;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.lang.annotation.Retention;
import java.util.stream.Collectors;

/// Converts PD's responses to and from JSON. A field has its component's name in snake case. It is
/// required, unless it has one of the annotations in this class. Unknown fields are ignored.
public final class PdJson {
  public static final ObjectMapper MAPPER =
      new ObjectMapper()
          .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .setVisibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
          .setDefaultSetterInfo(JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  /// Left out when it is empty, 0 or false, and read as that.
  @Retention(RUNTIME)
  @JacksonAnnotationsInside
  @JsonInclude(Include.NON_DEFAULT)
  @JsonSetter(nulls = Nulls.AS_EMPTY)
  public @interface OmitEmpty {}

  /// Left out when it is null, and read as that.
  @Retention(RUNTIME)
  @JacksonAnnotationsInside
  @JsonInclude(Include.NON_NULL)
  @JsonSetter(nulls = Nulls.SET)
  public @interface OmitNull {}

  /// Always written, but upstream PD may leave it out. It is then read as empty or 0.
  @Retention(RUNTIME)
  @JacksonAnnotationsInside
  @JsonSetter(nulls = Nulls.AS_EMPTY)
  public @interface MayBeAbsent {}

  /// Always written, also when it is null.
  @Retention(RUNTIME)
  @JacksonAnnotationsInside
  @JsonSetter(nulls = Nulls.SET)
  public @interface MayBeNull {}

  private PdJson() {}

  /// Throws [CairnException], which names `route` and the field, unless `json` is a valid `type`.
  public static <T> T read(String route, JsonNode json, Class<T> type) {
    var response = "PD's response to " + route;
    if (json.isNull() || json.isMissingNode()) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, response + " is empty");
    }
    try {
      return MAPPER.treeToValue(json, type);
    } catch (InvalidNullException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, response + " lacks the field " + field(e), e);
    } catch (JsonProcessingException e) {
      var where = e instanceof JsonMappingException mapping ? " at " + field(mapping) : "";
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          response + " is invalid" + where + ": " + e.getOriginalMessage(),
          e);
    }
  }

  /// As a JSON Pointer, such as `/stores/0/store/id`.
  private static String field(JsonMappingException failure) {
    return failure.getPath().stream()
        .map(step -> step.getIndex() < 0 ? step.getFieldName() : String.valueOf(step.getIndex()))
        .collect(Collectors.joining("/", "/", ""));
  }
}

package dev.cairn.dashboard;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Serves the dashboard's static files from the class path.
final class DashboardAssets {
  private static final String PAGES = "/dev/cairn/dashboard/";
  private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
  private static final String UPLOT_PREFIX = "uplot/";

  /// No segment starts with a dot, so a name cannot leave its directory.
  private static final Pattern NAME = Pattern.compile("(?:[\\w-]+/){0,4}[\\w-][\\w.-]*\\.(\\w+)");

  /// Only these types are served; the directory also holds this package's classes.
  private static final Map<String, MediaType> TYPES =
      Map.of(
          "html", MediaType.HTML_UTF_8,
          "css", MediaType.CSS_UTF_8,
          "js", MediaType.TEXT_JAVASCRIPT_UTF_8,
          "svg", MediaType.SVG_UTF_8,
          "png", MediaType.PNG);

  private DashboardAssets() {}

  /// The file, or 304 if `cachedTags`, an `If-None-Match` header, has its tag. Reads the jar.
  static HttpResponse serve(String name, String cachedTags) {
    var parsed = NAME.matcher(name);
    var type = parsed.matches() ? TYPES.get(parsed.group(1)) : null;
    byte[] content = type == null ? null : read(name);
    if (type == null || content == null) {
      return HttpResponse.of(
          HttpStatus.NOT_FOUND, MediaType.PLAIN_TEXT_UTF_8, "no such dashboard file\n");
    }
    var checksum = new CRC32C();
    checksum.update(content);
    var tag = "\"%x-%x\"".formatted(content.length, checksum.getValue());
    var headers =
        ResponseHeaders.builder()
            .set(HttpHeaderNames.ETAG, tag)
            .set(HttpHeaderNames.CACHE_CONTROL, "no-cache");
    return cachedTags.contains(tag)
        ? HttpResponse.of(headers.status(HttpStatus.NOT_MODIFIED).build())
        : HttpResponse.of(
            headers.status(HttpStatus.OK).contentType(type).build(), HttpData.wrap(content));
  }

  private static byte @Nullable [] read(String name) {
    var resource =
        name.startsWith(UPLOT_PREFIX)
            ? UPLOT + name.substring(UPLOT_PREFIX.length())
            : PAGES + name;
    try (var in = DashboardAssets.class.getResourceAsStream(resource)) {
      return in == null ? null : in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + resource + " from the class path", e);
    }
  }
}

package dev.cairn.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/// The code, links and headings of a Markdown file.
record MarkdownPage(Path file, String text) {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```[^\n]*\n(.*?)^ *```");
  private static final Pattern INLINE_CODE = Pattern.compile("`([^`]+)`");
  private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?![a-z]+:)([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

  static MarkdownPage read(Path file) throws IOException {
    return new MarkdownPage(file, Files.readString(file));
  }

  /// The pages below a directory, except those in build output and hidden directories.
  static List<MarkdownPage> below(Path directory) throws IOException {
    var pages = new ArrayList<MarkdownPage>();
    try (var entries = Files.newDirectoryStream(directory)) {
      for (var entry : entries) {
        var name = entry.getFileName().toString();
        if (name.endsWith(".md")) {
          pages.add(read(entry));
        } else if (Files.isDirectory(entry) && !name.matches("\\..*|target|node_modules")) {
          pages.addAll(below(entry));
        }
      }
    }
    return pages;
  }

  /// The lines of all code blocks, with continued lines joined. A block with boxes is a diagram.
  List<String> blockLines() {
    return find(BLOCK, text).stream()
        .filter(block -> !block.contains("--+"))
        .flatMap(block -> block.replace("\\\n", " ").lines())
        .toList();
  }

  List<String> inlineCode() {
    return find(INLINE_CODE, prose().replace('\n', ' ').replace("\\|", "|"));
  }

  /// The relative links whose file or heading does not exist.
  List<String> brokenLinks() throws IOException {
    var broken = new ArrayList<String>();
    for (var link : find(RELATIVE_LINK, INLINE_CODE.matcher(prose()).replaceAll(""))) {
      var parts = link.split("#", 2);
      var target = parts[0].isEmpty() ? file : file.resolveSibling(parts[0]);
      if (!Files.exists(target)
          || (parts.length == 2 && !read(target).anchors().contains(parts[1]))) {
        broken.add(link);
      }
    }
    return broken;
  }

  /// The anchors that GitHub gives the headings.
  private Set<String> anchors() {
    var anchors = new HashSet<String>();
    for (var heading : find(HEADING, prose())) {
      var base = heading.toLowerCase(Locale.ROOT).replaceAll("(?U)[^\\w -]", "").replace(' ', '-');
      var anchor = base;
      for (int repeat = 1; !anchors.add(anchor); repeat++) {
        anchor = base + "-" + repeat;
      }
    }
    return anchors;
  }

  private String prose() {
    return BLOCK.matcher(text).replaceAll("");
  }

  private static List<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(found -> found.group(1)).toList();
  }
}

package dev.cairn.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.net.ready.CertificateChecks;
import dev.cairn.net.ready.ReadinessLevel;
import dev.cairn.net.ready.ReadyCheck;
import dev.cairn.net.warmup.WarmUp;
import dev.cairn.pd.monitoring.ready.PdReadinessChecks;
import dev.cairn.server.ready.StoreChecks;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Generates `docs/reference/readiness.md` from the servers' checks and checks that it is current.
/// The template has the meaning and remedy of each, in a row that begins with `{SERVER NAME}`.
final class ReadinessPageTest {
  private static final GeneratedPage PAGE = new GeneratedPage("docs/reference/readiness.md");

  @Test
  void pageIsUpToDate() throws IOException {
    // The checks never run, so they need no server to inspect.
    var clock = SystemEnv.create().clock();
    var warmUp = new WarmUp(SystemEnv.create(), Duration.ZERO);
    var store =
        new StoreChecks.Dependencies(
            null, null, null, null, null, null, clock, null, null, null, warmUp);
    var pd =
        new PdReadinessChecks.Dependencies(
            null,
            null,
            null,
            null,
            null,
            null,
            CertificateChecks.of(null, ReadinessLevel.ADVISORY, clock),
            warmUp);

    var text = fill(PAGE.template(), "store", StoreChecks.of(store));
    PAGE.check(fill(text, "pd", PdReadinessChecks.of(pd)));
  }

  private static String fill(String template, String server, List<ReadyCheck> checks) {
    var rows = Pattern.compile("\\{" + server + " (\\S+)} \\| [^|\n]+ \\| [^|\n]+ \\|");
    assertThat(rows.matcher(template).results().map(row -> row.group(1)))
        .as("%s checks with a meaning and a remedy in readiness-template.md", server)
        .containsExactlyInAnyOrderElementsOf(checks.stream().map(ReadyCheck::name).toList());
    var text = template;
    for (var check : checks) {
      text = text.replace("{" + server + " " + check.name() + "}", cells(check));
    }
    return text;
  }

  private static String cells(ReadyCheck check) {
    return "`%s` | %s%s | %s s"
        .formatted(
            check.name(),
            check.grade().name().toLowerCase(Locale.ROOT),
            check.isAboutStarting() ? ", startup" : "",
            check.interval().toSeconds());
  }
}

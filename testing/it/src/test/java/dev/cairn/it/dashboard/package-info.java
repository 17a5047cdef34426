/// PD's dashboard in headless Chromium, against real processes.
@NullMarked
package dev.cairn.it.dashboard;

import org.jspecify.annotations.NullMarked;

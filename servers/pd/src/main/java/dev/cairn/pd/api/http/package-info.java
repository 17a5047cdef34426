/// PD's HTTP API under `/pd/api`, with upstream PD's paths and JSON formats.
@NullMarked
package dev.cairn.pd.api.http;

import org.jspecify.annotations.NullMarked;

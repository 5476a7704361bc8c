package io.quorlite.agent.cli.output;

import com.google.gson.JsonObject;
import io.quorlite.agent.host.config.Configuration;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.http.ErrorReply;
import io.quorlite.agent.support.http.Json;

/** Formats an error as JSON for standard error. */
public final class ErrorJson {
    private ErrorJson() {}

    public static String of(AgentException error) {
        JsonObject json = new JsonObject();
        json.addProperty("apiVersion", Configuration.API_VERSION);
        Json.tree(ErrorReply.of(error))
                .getAsJsonObject()
                .entrySet()
                .forEach(entry -> json.add(entry.getKey(), entry.getValue()));
        return Json.write(json);
    }
}

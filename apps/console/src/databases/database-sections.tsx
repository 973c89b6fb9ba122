/** A replicated database on its service's page: the server, its databases, its activity, its source and its backups. */
import type { DatabaseBackupView, DatabaseTarget, DatabaseView } from "@bulkhead/api";
import type { MscsCluster } from "@bulkhead/api/conditions";
import { duration } from "@bulkhead/core/format";
import { sourceName } from "@bulkhead/core/mscs";
import type { Service } from "@bulkhead/core/services";
import { CopyValue } from "@bulkhead/ui/copy.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { LoadingSkeleton, Section, SummaryList } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ActionLink } from "../actions/action-link.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { ReplicationSummary } from "../mscs/groups/replication-summary.tsx";
import { databaseFormPath, patchPath } from "../paths.ts";
import { TextLink } from "../text-link.tsx";
import { ActivitySection } from "./activity-section.tsx";
import { CopySection } from "./copy-section.tsx";
import { DatabaseDialog, type DatabaseVerb } from "./database-dialog.tsx";
import { DatabaseList } from "./database-list.tsx";
import { databaseFacts, databaseOf, followingLabels, followingLag } from "./database-model.ts";
import { RestorableTimes } from "./restorable-times.tsx";

const refreshMs = 5_000;

interface PartProps {
  target: DatabaseTarget;
  onOpen: (verb: DatabaseVerb) => void;
}

export function DatabaseSections({ pair, service }: { pair: MscsCluster; service: Service }): ReactNode {
  const target = { cluster: service.cluster, group: service.name };
  const query = useQuery(useTRPC().databases.get.queryOptions(target, { refetchInterval: refreshMs }));
  const [verb, setVerb] = useState<DatabaseVerb | null>(null);
  const { data: view, error } = query;
  const source = databaseOf(pair, service.name)?.follow;
  const isFollowing = Boolean(view?.following);
  const version = view?.servers.find(({ status }) => status)?.status?.version;
  const readOnly = isFollowing ? "The database takes no writes until you cut over." : null;
  const part = { target, onOpen: setVerb };
  const actions = (
    <Buttons>
      <ActionLink needs="deploy" size="sm" href={databaseFormPath(target, "settings")}>
        Settings and clients
      </ActionLink>
      <ActionButton needs="deploy" size="sm" blockedBy={readOnly} onClick={() => setVerb("create")}>
        Create database
      </ActionButton>
      <ActionButton needs="deploy" size="sm" blockedBy={readOnly} onClick={() => setVerb("changePassword")}>
        Change password
      </ActionButton>
      <ActionButton needs="deploy" size="sm" blockedBy={readOnly} onClick={() => setVerb("upgrade")}>
        Upgrade
      </ActionButton>
      {source ? null : (
        <ActionLink needs="deploy" size="sm" href={databaseFormPath(target, "source")}>
          Follow a source
        </ActionLink>
      )}
    </Buttons>
  );
  return (
    <>
      <Section title={version ? `PostgreSQL ${version}` : "PostgreSQL"} actions={actions}>
        <div className="grid grid-cols-1 gap-4">
          {isFollowing ? null : <ReplicationSummary cluster={pair} group={service.name} />}
          <ErrorNotice error={error} />
          {view ? <Server view={view} /> : query.isPending && <LoadingSkeleton />}
        </div>
      </Section>
      {isFollowing ? null : <ActivitySection target={target} />}
      {view && source ? <Source {...part} name={sourceName(source)} following={view.following} /> : null}
      {view ? <Backups {...part} backup={view.backup} isFollowing={isFollowing} /> : null}
      {view?.backup && !isFollowing ? <CopySection {...part} /> : null}
      {verb ? <DatabaseDialog verb={verb} target={target} onClose={() => setVerb(null)} /> : null}
    </>
  );
}

function Buttons({ children }: { children: ReactNode }): ReactNode {
  return <div className="flex flex-wrap gap-2">{children}</div>;
}

function Server({ view }: { view: DatabaseView }): ReactNode {
  const facts = databaseFacts(view);
  return (
    <>
      {facts.length > 0 ? <SummaryList items={facts} /> : null}
      {view.servers.map(({ node, error }) =>
        error === null ? null : (
          <State
            key={node}
            role="unknown"
            word={`No status from ${node}: ${error}`}
            className="whitespace-normal!"
          />
        ),
      )}
      <DatabaseList view={view} />
    </>
  );
}

type SourceProps = PartProps & Pick<DatabaseView, "following"> & { name: string };

function Source({ target, onOpen, name, following }: SourceProps): ReactNode {
  const actions = (
    <Buttons>
      <ActionLink needs="deploy" size="sm" href={databaseFormPath(target, "source")}>
        Edit source
      </ActionLink>
      <ActionButton needs="deploy" size="sm" onClick={() => onOpen("follow")}>
        Copy the source
      </ActionButton>
      <ActionButton
        needs="deploy"
        size="sm"
        variant={following?.state === "streaming" ? "primary" : undefined}
        blockedBy={following ? null : "The database is not following its source."}
        onClick={() => onOpen("cutOver")}
      >
        Cut over
      </ActionButton>
    </Buttons>
  );
  const state = following
    ? followingLabels[following.state]
    : ({ role: "off", word: "Not following" } as const);
  return (
    <Section title="Source" actions={actions}>
      <SummaryList
        items={[
          { term: "Server", value: following?.source ?? name },
          { term: "State", value: <State {...state} /> },
          ...(following ? [{ term: "Lag", value: followingLag(following) }] : []),
        ]}
      />
    </Section>
  );
}

type BackupsProps = PartProps & { backup: DatabaseBackupView | null; isFollowing: boolean };

function Backups({ target, onOpen, backup, isFollowing }: BackupsProps): ReactNode {
  const form = (
    <ActionLink needs="deploy" size="sm" href={databaseFormPath(target, "backup")}>
      {backup ? "Edit backups" : "Set up backups"}
    </ActionLink>
  );
  if (backup === null)
    return (
      <Section title="Backups" actions={form}>
        <p className="text-muted">
          Bulkhead doesn't back up this database. A replica doesn't protect against a wrong DELETE.
        </p>
      </Section>
    );
  const { machine, place, lastTest, lastFailure, restorable, runningJob } = backup;
  const following = isFollowing ? "Backups begin when you cut over." : null;
  const busy = following ?? (runningJob && "Wait for the running job.");
  const actions = (
    <Buttons>
      {form}
      <ActionButton needs="operate" size="sm" blockedBy={busy} onClick={() => onOpen("backUp")}>
        Back up now
      </ActionButton>
      <ActionButton needs="operate" size="sm" blockedBy={busy} onClick={() => onOpen("testRestore")}>
        Test the backup
      </ActionButton>
      <ActionButton needs="deploy" size="sm" onClick={() => onOpen("restore")}>
        Restore
      </ActionButton>
    </Buttons>
  );
  const test = lastTest ? (
    <TextLink href={patchPath(lastTest.job)}>
      Passed <TimeAgo at={lastTest.passedAt} />, and took {duration(lastTest.durationMs)}
    </TextLink>
  ) : (
    <State role="warn" word="Not passed yet" />
  );
  const running = runningJob && <TextLink href={patchPath(runningJob)}>View the job</TextLink>;
  return (
    <Section title="Backups" actions={actions}>
      <div className="grid grid-cols-1 gap-4">
        <SummaryList
          items={[
            { term: "Backup machine", value: machine },
            { term: "Stored in", value: <CopyValue value={place} /> },
            { term: "Last restore test", value: test },
            { term: "Restorable", value: <RestorableTimes ranges={restorable} /> },
            ...(running ? [{ term: "In progress", value: running }] : []),
          ]}
        />
        {lastFailure ? (
          <Notice
            role="warn"
            title={
              <>
                A backup or restore test failed <TimeAgo at={lastFailure.at} />
              </>
            }
          >
            <span className="wrap-anywhere">{lastFailure.message}</span>{" "}
            <TextLink href={patchPath(lastFailure.job)}>View the failed job</TextLink>
          </Notice>
        ) : null}
      </div>
    </Section>
  );
}

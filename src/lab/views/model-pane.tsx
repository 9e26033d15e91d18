import { useMemo } from 'preact/hooks';
import { shownParameters, type Parameter } from '../../protocol/parameters.ts';
import { selectedNode } from '../../traces/simulation/run.ts';
import { applyMutation, beginIn, changeModel, isSmallest } from '../commands/steps.ts';
import {
  mutationChanges,
  faultBudgets,
  modelChanges,
  sizeText,
  type FaultBudget,
} from '../session/faults.ts';
import { lessonPlace, open, type OpenModel } from '../state/lab.ts';
import { amountText } from '../state/what-goes-wrong.ts';
import { Pane } from './pane.tsx';

/** The mutation, parameters and fault budgets of the model. */
export function ModelPane({ shown }: { readonly shown: OpenModel }) {
  const { settings, loaded, model } = shown;
  const { parameters } = loaded.protocol;
  return (
    <Pane id="model" title="Model">
      <MutationChooser shown={shown} />
      <SizeChooser shown={shown} />
      <StartChooser />
      <details>
        <summary>Parameters and budgets</summary>
        {shownParameters(parameters).map(([name, parameter]) => (
          <ParameterField
            key={name}
            name={name}
            parameter={parameter}
            value={String(model.parameters[name])}
            onChange={(value) => {
              changeModel({ parameters: { ...settings.parameters, [name]: value } });
            }}
          />
        ))}
        <BudgetFields shown={shown} />
      </details>
    </Pane>
  );
}

/** The sizes of the protocol, each with its description. */
function SizeChooser({ shown: { settings, loaded, model } }: { readonly shown: OpenModel }) {
  const sizes = Object.entries(loaded.protocol.sizes);
  const own = useMemo(() => (settings.size === undefined ? sizeText(model) : ''), [model]);
  if (sizes.length === 0) return null;
  return (
    <label class="field">
      Size{' '}
      <select
        id="size"
        value={settings.size ?? ''}
        onChange={({ currentTarget: { value } }) => {
          changeModel({ size: value === '' ? undefined : value, parameters: {}, budgets: {} });
        }}
      >
        {settings.size === undefined && <option value="">{own}</option>}
        {sizes
          .filter(([size]) => size !== own)
          .map(([size, values]) => (
            <option key={size} value={size}>
              {size}: {loaded.protocol.sizeDescriptions?.[size] ?? valuesText(values)}
            </option>
          ))}
      </select>
    </label>
  );
}

/** The parameters of a size without a description. */
function valuesText(values: object): string {
  const texts = Object.entries(values).map(([name, value]: [string, number | string | boolean]) =>
    amountText(name, value),
  );
  return texts.join(', ') || 'the defaults';
}

function StartChooser() {
  const session = open.value?.session;
  if (session === undefined) return null;
  const { stepper } = selectedNode(session);
  if (stepper.starts.length < 2) return null;
  return (
    <label class="field">
      Initial state{' '}
      <select
        value={String(session.nodes[0]?.choice ?? 0)}
        onChange={({ currentTarget: { value } }) => beginIn(Number(value))}
      >
        {stepper.starts.map((_, index) => (
          <option key={index} value={String(index)}>
            {index + 1}
          </option>
        ))}
      </select>
    </label>
  );
}

interface ParameterFieldProps {
  readonly name: string;
  readonly parameter: Parameter;
  readonly value: string;
  readonly onChange: (value: string) => void;
}

function ParameterField({ name, parameter, value, onChange }: ParameterFieldProps) {
  const title = parameter.says ?? name;
  if (parameter.kind === 'integer') {
    const { min, max } = parameter;
    return (
      <label class="field" title={title}>
        {name}{' '}
        <input
          type="number"
          {...{ min, max, value }}
          onChange={({ currentTarget }) => {
            onChange(currentTarget.value);
          }}
        />
      </label>
    );
  }
  const choices = parameter.kind === 'boolean' ? ['true', 'false'] : parameter.choices;
  return (
    <label class="field" title={title}>
      {name}{' '}
      <select
        value={value}
        onChange={({ currentTarget }) => {
          onChange(currentTarget.value);
        }}
      >
        {choices.map((choice) => (
          <option key={choice}>{choice}</option>
        ))}
      </select>
    </label>
  );
}

/** The fields for fault budgets. */
function BudgetFields({ shown }: { readonly shown: OpenModel }) {
  return faultBudgets(shown.model).map((budget) => (
    <BudgetField key={budget.name} shown={shown} budget={budget} />
  ));
}

interface BudgetFieldProps {
  readonly shown: OpenModel;
  readonly budget: FaultBudget;
}

function BudgetField({ shown: { settings }, budget }: BudgetFieldProps) {
  const { name, title, max, whyNot } = budget;
  if (whyNot !== undefined) {
    return (
      <p class="quiet" data-budget={name}>
        {title}: {whyNot}.
      </p>
    );
  }
  return (
    <label class="field" data-budget={name}>
      {title}{' '}
      <input
        type="number"
        min={0}
        max={99}
        placeholder={max === 'unbounded' ? 'any number' : ''}
        value={max === 'unbounded' ? '' : String(max)}
        onChange={({ currentTarget: { valueAsNumber } }) => {
          if (!Number.isInteger(valueAsNumber) || valueAsNumber < 0) return;
          changeModel({ budgets: { ...settings.budgets, [name]: valueAsNumber } });
        }}
      />
    </label>
  );
}

/** The number of rules that a long list offers first. */
const firstRulesCount = 5;

/**
 * The menu that applies a mutation, which removes a rule from the protocol, or restores the
 * original. Mutations that lessons use come first.
 */
export function MutationSelect({ shown: { settings, loaded } }: { readonly shown: OpenModel }) {
  const mutations = Object.entries(loaded.protocol.mutations);
  if (mutations.length === 0) return null;
  const taught = new Set(
    loaded.lessons.flatMap(({ stages }) => stages.map(({ mutate }) => mutate)),
  );
  const options = mutations
    .sort(([name], [other]) => Number(taught.has(other)) - Number(taught.has(name)))
    .map(([name, { says }]) => (
      <option key={name} value={name}>
        {says}
      </option>
    ));
  return (
    <select
      id="mutation"
      aria-label="Remove a rule"
      value={settings.mutation ?? ''}
      onChange={({ currentTarget: { value } }) => applyMutation(value === '' ? undefined : value)}
    >
      <option value="">{settings.mutation === undefined ? 'Remove a rule' : 'Put it back'}</option>
      {options.length <= 2 * firstRulesCount ? (
        options
      ) : (
        <>
          <optgroup label="Start with these">{options.slice(0, firstRulesCount)}</optgroup>
          <optgroup label="More rules">{options.slice(firstRulesCount)}</optgroup>
        </>
      )}
    </select>
  );
}

/**
 * Shows the effect of the chosen mutation. During a lesson, it also has the menu of mutations,
 * which is otherwise in the headline.
 */
function MutationChooser({ shown }: { readonly shown: OpenModel }) {
  const broken = shown.loaded.protocol.mutations[shown.settings.mutation ?? ''];
  return (
    <>
      {lessonPlace.value !== undefined && <MutationSelect shown={shown} />}
      {broken !== undefined && (
        <>
          <p class="broken">Deliberate bug: {broken.says}.</p>
          <Changes shown={shown} />
        </>
      )}
    </>
  );
}

/** The differences between the original and the mutated protocol. */
function Changes({ shown }: { readonly shown: OpenModel }) {
  const { loaded, model, settings } = shown;
  const [parts, others] = useMemo(
    () => [mutationChanges(model), modelChanges(loaded.protocol, model)] as const,
    [model],
  );
  return (
    <details class="changes" open>
      <summary>Changes to the spec</summary>
      <ul>
        {[...parts, ...others].map((change) => (
          <li key={change}>{change}</li>
        ))}
      </ul>
      {!isSmallest(shown) && lessonPlace.value === undefined && (
        <p class="quiet">
          You have customized this model. It may be too small to show the bug.{' '}
          <button type="button" onClick={() => applyMutation(settings.mutation)}>
            Use the smallest model that shows it
          </button>
        </p>
      )}
    </details>
  );
}
